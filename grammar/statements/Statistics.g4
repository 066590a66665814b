parser grammar Statistics;

// The builder rejects the parts of an indexElement that only an index can have.
createStatistics
    : K_STATISTICS (ifNotExists? name)? columnList? K_ON indexElement (COMMA indexElement)*
      K_FROM tableRef (COMMA tableRef)*
    ;
alterStatistics
    : K_STATISTICS ifExists? name
      (K_SET K_STATISTICS (signedInteger | K_DEFAULT) | K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_SET K_SCHEMA word)
    ;
