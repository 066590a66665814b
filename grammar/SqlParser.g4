// SQL in PostgreSQL 15's dialect. The rules accept a superset of PostgreSQL's syntax and leave operators flat, so that
// every decision in a query needs one token of lookahead. The tree builder (src/parser/build) rejects invalid input.
parser grammar SqlParser;

options { tokenVocab = SqlLexer; superClass = ParserBase; }

import Keywords, Names, Types, Expressions, SqlJson, SqlXml, Options, Select, Dml, Merge, Database, Schema, CreateTable, CreateIndex, CreateView,
       Sequence, Routine, Model, Definition, Trigger, Policy, Rule, Type, AlterTable, Administration, Drop, Role, ResourceGroup, Grant, Comment, Copy, Explain, Maintenance, Setting, Transaction,
       PropertyGraph,
       Prepare, Cursor, Notify, Call, Foreign, Tablespace, Publication, Subscription, OperatorClass, Conversion,
       TextSearch, Backup, Job, Collation, Statistics, Unsupported;

@parser::postinclude {
#include "parser/antlr/parser_base.h"
using aerolith::antlr_glue::ParserBase;
}

root : statement? (SEMI statement?)* EOF ;

// The start rules of parse_expression and parse_type_name.
expressionRoot : expr EOF ;
typeNameRoot : typeName EOF ;

statement
    : queryStatement
    | createStatement
    | alterStatement
    | dropStatement
    | transactionStatement
    | setStatement
    | resetStatement
    | showStatement
    | copyStatement
    | explainStatement
    | truncateStatement
    | grantStatement
    | revokeStatement
    | reassignStatement
    | commentStatement
    | vacuumStatement
    | analyzeStatement
    | reindexStatement
    | clusterStatement
    | refreshStatement
    | K_CHECKPOINT
    | discardStatement
    | lockStatement
    | prepareStatement
    | executeStatement
    | deallocateStatement
    | declareStatement
    | fetchStatement
    | closeStatement
    | notifyStatement
    | listenStatement
    | unlistenStatement
    | doStatement
    | callStatement
    | backupStatement
    | undropStatement
    | jobStatement
    | importForeignSchema
    | securityLabel
    | unsupportedStatement
    ;

createStatement
    : K_CREATE ( createUserMapping | createTablespace | createPublication | createOperatorClass | createOperatorFamily
               | createPropertyGraph
               | createConversion | createAccessMethod | createLanguage | createSubscription | createChangefeed
               | createDatabase | createSchema | createTable | createIndex | createView | createMaterializedView
               | createSequence | createRoutine | createTrigger | createPolicy | createRule | createType | createDomain | createRole
               | createExtension | createModel | createAggregate | createOperator | createCast | createEventTrigger
               | createForeignWrapper | createForeignServer | createForeignTable | createTextSearch
               | createStatistics | createCollation | createTransform | createResourceGroup )
    ;

alterStatement
    : K_ALTER ( alterUserMapping | alterTablespace | alterPublication | alterOperatorClass | alterConversion | alterSubscription
              | alterPropertyGraph
              | alterDatabase | alterSchema | alterTable | alterSequence | alterRoutine | alterTrigger | alterPolicy | alterRule | alterType
              | alterDomain | alterAggregate | alterOperator | alterEventTrigger | alterRole | alterGroup
              | alterDefaultPrivileges | alterNode | alterShard | alterCluster | alterLargeObject | alterForeignObject
              | alterSystem | alterTextSearch | alterExtension | alterLanguage | alterStatistics | alterCollation
              | alterResourceGroup )
    ;

dropStatement
    : K_DROP ( dropDatabase | dropRole | dropOwned | dropObjects | dropOnRelation | dropFunctions | dropOperators | dropCast
             | dropUserMapping | dropOperatorClass | dropSubscription | dropTransform | dropResourceGroup
             | dropChangefeed )
    ;
