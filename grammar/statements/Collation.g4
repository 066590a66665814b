parser grammar Collation;

createCollation : K_COLLATION ifNotExists? name (definition | K_FROM name) ;
alterCollation
    : K_COLLATION name (K_REFRESH K_VERSION | K_RENAME K_TO word | K_OWNER K_TO roleSpec | K_SET K_SCHEMA word)
    ;
