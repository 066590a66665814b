parser grammar Names;

colId : IDENT | kwUnreserved | kwUnreservedAs | K_ESCAPE | kwColumnType | kwColumnFunction | kwColumnAs | JSON_LA | FORMAT_LA ;

// The name of a savepoint, role, method or similar object. This is PostgreSQL's NonReservedWord, a superset of ColId.
word
    : IDENT | kwUnreserved | kwUnreservedAs | K_ESCAPE | kwColumnType | kwColumnFunction | kwColumnAs
    | kwTypeFunction | kwTypeFunctionBare | kwTypeFunctionAs | JSON_LA | FORMAT_LA
    ;

colLabel
    : IDENT | kwUnreserved | kwUnreservedAs | K_ESCAPE | kwColumnType | kwColumnFunction | kwColumnAs
    | kwTypeFunction | kwTypeFunctionBare | kwTypeFunctionAs | kwReserved | kwReservedAs | JSON_LA | FORMAT_LA
    ;

bareLabel
    : IDENT | kwUnreserved | kwColumnType | kwColumnFunction | kwTypeFunction | kwTypeFunctionBare | kwReserved
    ;

name : colId (DOT colLabel)* ;
nameList : name (COMMA name)* ;
colIdList : colId (COMMA colId)* ;
columnList : LP colIdList RP ;

functionName
    : (IDENT | kwUnreserved | kwUnreservedAs | K_ESCAPE | kwColumnType | kwColumnFunction | kwColumnAs
      | kwTypeFunction | kwTypeFunctionBare | kwTypeFunctionAs | JSON_LA | FORMAT_LA) (DOT colLabel)*
    ;

operatorSymbol
    : OP | PLUS | MINUS | STAR | SLASH | PERCENT | CARET | EQ | LT | GT | LE | GE | NE
    ;
anyOperator : (colId DOT)* operatorSymbol ;

roleSpec : word | K_CURRENT_USER | K_CURRENT_ROLE | K_SESSION_USER ;
roleList : roleSpec (COMMA roleSpec)* ;

ifExists : K_IF K_EXISTS ;
ifNotExists : K_IF K_NOT K_EXISTS ;
dropBehavior : K_CASCADE | K_RESTRICT ;
signedInteger : (PLUS | MINUS)? INTEGER ;
signedNumber : (PLUS | MINUS)? (INTEGER | NUMERIC) ;
