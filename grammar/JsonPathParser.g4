// SQL/JSON paths. The rules leave operators flat and accept a superset of the standard, so that every decision needs
// one token of lookahead. The builder (src/parser/jsonpath/builder.cpp) applies precedence and rejects invalid paths.
parser grammar JsonPathParser;

options { tokenVocab = JsonPathLexer; superClass = ParserBase; }

@parser::postinclude {
#include "parser/antlr/parser_base.h"
using aerolith::antlr_glue::ParserBase;
}

path : (K_STRICT | K_LAX)? expression EOF ;

expression
    : operand
      ( (AND | OR | EQ | NE | LT | LE | GT | GE | PLUS | MINUS | STAR | SLASH | PERCENT) operand
      | K_STARTS K_WITH (STRING | VARIABLE)
      | K_LIKE_REGEX STRING (K_FLAG STRING)?
      | K_IS K_UNKNOWN
      )*
    ;

operand : (PLUS | MINUS | NOT)* primary accessor* ;

primary
    : STRING | VARIABLE | NUMBER | INTEGER | K_NULL | K_TRUE | K_FALSE | ROOT | CURRENT | K_LAST
    | LP expression RP
    | K_EXISTS LP expression RP
    ;

accessor
    : DOT (member | STAR | ANY (LC level (K_TO level)? RC)?)
    | LB (STAR | subscript (COMMA subscript)*) RB
    | QUESTION LP expression RP
    ;

subscript : expression (K_TO expression)? ;
level : INTEGER | K_LAST ;

// An object key, or an item method if parentheses follow.
member : (STRING | word) arguments? ;
arguments : LP (argument (COMMA argument)*)? RP ;
argument : STRING | (PLUS | MINUS)? INTEGER ;

word
    : WORD | K_EXISTS | K_FALSE | K_FLAG | K_IS | K_LAST | K_LAX | K_LIKE_REGEX | K_NULL | K_STARTS | K_STRICT | K_TO | K_TRUE
    | K_UNKNOWN | K_WITH
    ;
