parser grammar Foreign;

createForeignWrapper
    : K_FOREIGN K_DATA K_WRAPPER word (K_NO (K_HANDLER | K_VALIDATOR) | (K_HANDLER | K_VALIDATOR) functionName)* foreignOptions?
    ;
createForeignServer
    : K_SERVER ifNotExists? word (K_TYPE STRING)? (K_VERSION (STRING | K_NULL))? K_FOREIGN K_DATA K_WRAPPER word foreignOptions?
    ;
createForeignTable
    : K_FOREIGN K_TABLE ifNotExists? name
      (LP tableElementList? RP inherits? | K_PARTITION K_OF name (LP tableElementList RP)? partitionBound)
      K_SERVER word foreignOptions?
    ;
importForeignSchema
    : K_IMPORT K_FOREIGN K_SCHEMA word ((K_LIMIT K_TO | K_EXCEPT) LP nameList RP)? K_FROM K_SERVER word K_INTO word
      foreignOptions?
    ;
foreignOptions : K_OPTIONS LP foreignOption (COMMA foreignOption)* RP ;
// ADD, SET and DROP may also be names of options, so the token after them decides.
foreignOption : (K_ADD | K_SET)? colLabel STRING | K_DROP colLabel ;

// MAPPING may also be the name of a role, so the token after it decides.
createUserMapping : K_USER K_MAPPING ifNotExists? mappedUser foreignOptions? ;
alterUserMapping : K_USER K_MAPPING mappedUser foreignOptions ;
dropUserMapping : K_USER K_MAPPING ifExists? mappedUser ;
mappedUser : K_FOR (roleSpec | K_USER) K_SERVER word ;

alterForeignObject
    : (K_FOREIGN K_DATA K_WRAPPER | K_SERVER) word
      ( K_RENAME K_TO word | K_OWNER K_TO roleSpec
      | (K_VERSION (STRING | K_NULL) | K_NO (K_HANDLER | K_VALIDATOR) | (K_HANDLER | K_VALIDATOR) functionName)*
        foreignOptions? )
    ;
