// The SQL/JSON path tokens that a regular language can describe. The input is lower-cased, and every byte from 0x80 up
// is mapped to U+0080. The token driver (src/parser/jsonpath/tokenizer.cpp) skips white space and comments, finds the
// end of strings, decodes escapes in strings and words, and checks that true, false and null are in lower case.
lexer grammar JsonPathLexer;

// Produced by the token driver.
tokens { STRING }

K_EXISTS : 'exists' ;
K_FALSE : 'false' ;
K_FLAG : 'flag' ;
K_IS : 'is' ;
K_LAST : 'last' ;
K_LAX : 'lax' ;
K_LIKE_REGEX : 'like_regex' ;
K_NULL : 'null' ;
K_STARTS : 'starts' ;
K_STRICT : 'strict' ;
K_TO : 'to' ;
K_TRUE : 'true' ;
K_UNKNOWN : 'unknown' ;
K_WITH : 'with' ;

AND : '&&' ;
OR : '||' ;
NOT : '!' ;
EQ : '==' ;
NE : '!=' | '<>' ;
LE : '<=' ;
GE : '>=' ;
LT : '<' ;
GT : '>' ;
PLUS : '+' ;
MINUS : '-' ;
STAR : '*' ;
SLASH : '/' ;
PERCENT : '%' ;
ANY : '**' ;
LP : '(' ;
RP : ')' ;
LB : '[' ;
RB : ']' ;
LC : '{' ;
RC : '}' ;
COMMA : ',' ;
DOT : '.' ;
QUESTION : '?' ;
ROOT : '$' ;
CURRENT : '@' ;

VARIABLE : '$' PLAIN+ ;
NUMBER : (WHOLE | FRACTION) 'e' [+\-]? DIGITS | FRACTION ;
INTEGER : WHOLE | '0x' [0-9a-f] ('_'? [0-9a-f])* | '0o' [0-7] ('_'? [0-7])* | '0b' [01] ('_'? [01])* ;
BAD_NUMBER : (WHOLE | FRACTION) 'e' [+\-] ;
NUMBER_JUNK : ((WHOLE | FRACTION) ('e' [+\-]? DIGITS)?) PLAIN ;
WORD : PLAIN+ ;

SPACE : [ \t\n\r\f]+ ;
COMMENT : '/*' ;
QUOTE : '"' ;
QUOTED_VARIABLE : '$"' ;
ESCAPE : '\\' ;
BAD : . ;

fragment WHOLE : '0' | [1-9] ('_'? [0-9])* ;
fragment DIGITS : [0-9] ('_'? [0-9])* ;
fragment FRACTION : WHOLE '.' DIGITS? | '.' DIGITS ;
fragment PLAIN : ~[?%$.[\]{}()|&!=<>@#,*:\-+/\\" \t\n\r\f] ;
