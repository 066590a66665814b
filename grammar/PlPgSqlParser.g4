// The block structure of PL/pgSQL. The builder (src/parser/plpgsql/builder.cpp) parses the token runs that end with a
// semicolon, THEN or LOOP, and the SQL parser parses the SQL in them. The tokens come from the SQL lexer; the driver
// (src/parser/plpgsql/plpgsql.cpp) converts words that are keywords only in PL/pgSQL to the tokens below.
parser grammar PlPgSqlParser;

options { tokenVocab = SqlLexer; superClass = ParserBase; }

tokens { LABEL_OPEN, LABEL_CLOSE, DIRECTIVE, K_ELSIF, K_EXCEPTION, K_FOREACH, K_LOOP, K_WHILE }

@parser::postinclude {
#include "parser/antlr/parser_base.h"
using aerolith::antlr_glue::ParserBase;
}

function : directive* block SEMI? EOF ;
directive : DIRECTIVE word word ;
label : LABEL_OPEN word LABEL_CLOSE ;
word : ~(SEMI | BAD) ;

block
    : label? (K_DECLARE (K_DECLARE | declaration)*)? K_BEGIN statement* (K_EXCEPTION handler+)? K_END word?
    ;
declaration : ~(SEMI | BAD | K_BEGIN | K_DECLARE) upToSemicolon SEMI ;
handler : K_WHEN upToThen K_THEN statement* ;

statement
    : block SEMI
    | K_IF upToThen K_THEN statement* (K_ELSIF upToThen K_THEN statement*)* (K_ELSE statement*)? K_END K_IF SEMI
    | K_CASE upToWhen (K_WHEN upToThen K_THEN statement*)+ (K_ELSE statement*)? K_END K_CASE SEMI
    | label? (K_WHILE upToLoop | (K_FOR | K_FOREACH) upToLoop)? K_LOOP statement* K_END K_LOOP word? SEMI
    | simple SEMI
    ;
simple
    : ~(SEMI | BAD | K_BEGIN | K_DECLARE | K_IF | K_CASE | K_WHEN | K_ELSE | K_ELSIF | K_END | K_FOR | K_FOREACH | K_LOOP
       | K_WHILE | K_EXCEPTION | LABEL_OPEN) upToSemicolon
    ;

upToSemicolon : (~(SEMI | BAD))* ;
upToThen : (~(SEMI | BAD | K_THEN))* ;
upToWhen : (~(SEMI | BAD | K_WHEN))* ;
upToLoop : (~(SEMI | BAD | K_LOOP))* ;
