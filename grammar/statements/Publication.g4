parser grammar Publication;

createPublication : K_PUBLICATION colId (K_FOR (allObjects (COMMA allObjects)? | publicationObjects))? (K_WITH definition)? ;
allObjects : K_ALL (K_TABLES | K_SEQUENCES) ;
alterPublication
    : K_PUBLICATION colId
      (K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_SET definition | (K_ADD | K_SET | K_DROP) publicationObjects)
    ;
publicationObjects : publicationObject (COMMA publicationObject)* ;
// A bare name is a table or a schema, like the object before it. TABLES may be such a name, so the next token decides.
publicationObject
    : K_TABLES K_IN K_SCHEMA (colId | K_CURRENT_SCHEMA)
    | K_CURRENT_SCHEMA
    | K_TABLE? relation columnList? (K_WHERE LP expr RP)?
    ;

// PostgreSQL does not have changefeeds.
createChangefeed : K_CHANGEFEED colId? K_FOR publicationObjects (K_INTO STRING)? withOptions? ;
