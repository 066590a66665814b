parser grammar Schema;

createSchema
    : K_SCHEMA ifNotExists? (K_AUTHORIZATION roleSpec | colId (K_AUTHORIZATION roleSpec)?) schemaElement*
    ;
schemaElement : K_CREATE (createTable | createIndex | createView | createSequence | createTrigger) | grantStatement ;
alterExtension
    : K_EXTENSION colId (K_SET K_SCHEMA word | K_UPDATE (K_TO (colId | STRING))? | (K_ADD | K_DROP) commentTarget)
    ;
createExtension
    : K_EXTENSION ifNotExists? colId K_WITH? (K_SCHEMA colId | K_VERSION (colId | STRING) | K_CASCADE)*
    ;
alterSchema : K_SCHEMA word (K_RENAME K_TO word | K_OWNER K_TO roleSpec) ;
alterLargeObject : K_LARGE K_OBJECT signedNumber K_OWNER K_TO roleSpec ;
createAccessMethod : K_ACCESS K_METHOD colId K_TYPE (K_TABLE | K_INDEX) K_HANDLER name ;
createLanguage
    : (K_OR K_REPLACE)? K_TRUSTED? K_PROCEDURAL? K_LANGUAGE colId
      (K_HANDLER name (K_INLINE name)? (K_VALIDATOR name | K_NO K_VALIDATOR)?)?
    ;
alterLanguage : K_PROCEDURAL? K_LANGUAGE colId (K_OWNER K_TO roleSpec | K_RENAME K_TO word) ;
