parser grammar Foreign;

createForeignWrapper
    : K_FOREIGN K_DATA K_WRAPPER word (K_NO (K_HANDLER | K_VALIDATOR) | (K_HANDLER | K_VALIDATOR) functionName)* foreignOptions?
    ;
createForeignServer
    : K_SERVER ifNotExists? word (K_TYPE STRING)? (K_VERSION (STRING | K_NULL))? K_FOREIGN K_DATA K_WRAPPER word foreignOptions?
    ;
createForeignTable : K_FOREIGN K_TABLE ifNotExists? name LP tableElementList? RP inherits? K_SERVER word foreignOptions? ;
foreignOptions : K_OPTIONS LP colLabel STRING (COMMA colLabel STRING)* RP ;

alterForeignObject
    : (K_FOREIGN K_DATA K_WRAPPER | K_SERVER) word
      (K_RENAME K_TO word | K_OWNER K_TO roleSpec | (K_OPTIONS | K_VERSION | K_HANDLER | K_VALIDATOR | K_NO) anyTokens)
    ;
