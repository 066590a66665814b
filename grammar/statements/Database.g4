parser grammar Database;

createDatabase : K_DATABASE word K_WITH? databaseOption* asOfClause? ;
databaseOption : resourceGroupClause | (word | K_CONNECTION K_LIMIT) EQ? (signedNumber | K_DEFAULT | STRING | colLabel) ;
alterDatabase
    : K_DATABASE word ( resetStatement | K_WITH? databaseOption+ | K_SET (K_TABLESPACE word | settingClause)
                      | K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_REFRESH K_COLLATION K_VERSION
                      | K_STORAGE IDENT (STRING | K_NONE) )  // STORAGE QUOTA; STORAGE could also begin an option
    ;
dropDatabase : K_DATABASE ifExists? word (K_WITH? LP K_FORCE (COMMA K_FORCE)* RP)? ;
