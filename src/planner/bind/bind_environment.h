#pragma once

#include <functional>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "catalog/inheritance.h"
#include "parser/parser.h"
#include "planner/bind/variables.h"

namespace aerolith {

class EmbeddedExpressions;
class EvalContext;
class LiteralParameters;
struct PartitionChoice;

/// Specifies where a statement may use AS OF SYSTEM TIME.
enum class AsOfMode : std::uint8_t {
    kNone,
    kQueries,  ///< Each query with AS OF SYSTEM TIME runs separately; see HistoricalQuery.
    /// AS OF SYSTEM TIME on the outermost query sets the read timestamp of the whole statement. A nested query with the
    /// clause runs separately.
    kStatement,
};

/// Specifies how the bound statement will be used.
enum class BindPurpose : std::uint8_t {
    kExecute,
    /// The statement is only inspected or printed. The binder skips row-level security policies and EXECUTE privileges,
    /// so check_access() rejects the result.
    kDescribe,
};

/// The session state that the binder needs. Referenced objects must stay valid during binding, but not afterwards.
struct BindEnvironment {
    const Catalog& catalog;
    /// Schemas in search order, including pg_catalog at its effective position.
    std::vector<Oid> search_path;
    std::string database;
    EvalContext& eval;
    Parser& parser;
    /// The name of the session's temporary schema, to which pg_temp resolves.
    std::string temporary_schema = {};
    /// The current user; an invalid OID has only the privileges of PUBLIC.
    Oid role = kInvalidOid;
    Oid database_oid = kInvalidOid;
    /// Returns the size of a table in storage, in bytes. Used to estimate tables that have not been analyzed.
    std::function<double(const RelationDescriptor&)> stored_bytes = {};
    /// The variables of the function that contains the SQL; null outside a function.
    Variables* variables = nullptr;
    /// The node's memory budget for column segments (cached columnar copies of table rows), in bytes.
    double segment_bytes = 0;
    /// The functions that are currently being inlined, outermost first.
    std::vector<Oid> inlined = {};
    BindPurpose purpose = BindPurpose::kExecute;
    /// Set for SQL that the server generated to enforce a constraint: the tables whose row-level security policies are
    /// bypassed because the constraint covers all their rows. Policies of other tables still apply.
    std::vector<Oid> constrained_tables = {};
    /// Set for SQL that the server generated: the stored expressions that its placeholders stand for.
    const EmbeddedExpressions* embedded = nullptr;
    /// True when binding the query of a cursor. See BoundStatement::positioned.
    bool is_for_cursor = false;
    /// Controls whether partitions that are being detached concurrently are included. Constraint checks must not rely
    /// on their rows.
    DetachPolicy detaching = DetachPolicy::kBySnapshot;
    /// Where AS OF SYSTEM TIME is allowed. Unless this is kNone, the syntax tree must outlive all executions of the
    /// plan.
    AsOfMode as_of_mode = AsOfMode::kNone;
    /// The table that CREATE TABLE is defining. It is not in the catalog yet, but a regclass
    /// constant can name it.
    const RelationDescriptor* new_table = nullptr;
    /// The literals to bind as parameters, so that the plan can be reused with other values. Null keeps them constants.
    LiteralParameters* literals = nullptr;
    /// Limits the partitions that are bound; null expands tables to all their partitions.
    PartitionChoice* partitions = nullptr;
    /// If set, returns a table with the indexes that the planner is to assume. The plan must then not run.
    std::function<RelationPtr(const RelationPtr&)> with_assumed_indexes = {};
};

}  // namespace aerolith
