// The tokens of GraphQL (specification of October 2021, section 2.1). The input is lower-cased, and every byte from
// 0x80 up is mapped to U+0080. The token driver (src/api/graphql/language/parser.cpp) skips byte order marks, finds
// the end of block strings, and changes a keyword that is not in lower case to NAME.
lexer grammar GraphQlLexer;

// Keywords must precede NAME.
K_FALSE : 'false' ;
K_FRAGMENT : 'fragment' ;
K_MUTATION : 'mutation' ;
K_NULL : 'null' ;
K_ON : 'on' ;
K_QUERY : 'query' ;
K_SUBSCRIPTION : 'subscription' ;
K_TRUE : 'true' ;
NAME : [a-z_] [a-z0-9_]* ;

INTEGER : IntegerPart ;
FLOAT : IntegerPart (Fraction Exponent? | Exponent) ;
// The specification's lookahead restriction. No parser rule accepts this token.
BAD_NUMBER : IntegerPart Fraction? Exponent? [a-z0-9_.] ;

STRING : '"' (~["\\\r\n] | '\\' ~[\r\n])* '"' ;
BLOCK_STRING : '"""' ;

AT : '@' ;
BANG : '!' ;
COLON : ':' ;
DOLLAR : '$' ;
EQ : '=' ;
SPREAD : '...' ;
LB : '[' ;
RB : ']' ;
LC : '{' ;
RC : '}' ;
LP : '(' ;
RP : ')' ;

IGNORED : [ \t\r\n,]+ | '#' ~[\r\n]* ;

fragment IntegerPart : '-'? ('0' | [1-9] [0-9]*) ;
fragment Fraction : '.' [0-9]+ ;
fragment Exponent : 'e' [+\-]? [0-9]+ ;
