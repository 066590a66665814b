parser grammar Tablespace;

createTablespace : K_TABLESPACE colId (K_OWNER roleSpec)? K_LOCATION STRING withOptions? ;
alterTablespace : K_TABLESPACE colId (K_RENAME K_TO word | K_OWNER K_TO roleSpec | (K_SET | K_RESET) optionList) ;
