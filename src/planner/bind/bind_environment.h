#pragma once

#include <functional>
#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "catalog/inheritance.h"
#include "parser/parser.h"
#include "planner/bind/variables.h"

namespace aerolith {

class EvalContext;
class LiteralParameters;
struct PartitionChoice;

/// Where a statement may have AS OF SYSTEM TIME.
enum class PastReads : std::uint8_t {
    kNone,
    kQueries,    ///< each query that says so is run apart: see PastQuery
    kStatement,  ///< the same, but the outermost one tells the moment of the whole statement
};

/// What becomes of a bound statement.
enum class BindPurpose : std::uint8_t {
    kExecute,
    /// It is only inspected or printed. Policies and EXECUTE are left out, so check_access() rejects it.
    kDescribe,
};

/// What binding needs of its surroundings. References have to outlive the binding only.
struct BindEnvironment {
    const Catalog& catalog;
    /// Schemas in search order, pg_catalog where it belongs included.
    std::vector<Oid> search_path;
    std::string database;
    EvalContext& eval;
    Parser& parser;
    /// What pg_temp stands for.
    std::string temporary_schema = {};
    /// The current user; an invalid OID has only the privileges of PUBLIC.
    Oid role = kInvalidOid;
    Oid database_oid = kInvalidOid;
    /// What a table's rows take in the store, for tables that ANALYZE has not seen.
    std::function<double(const RelationDescriptor&)> stored_bytes = {};
    /// Of the function that the SQL is of; null: of none.
    Variables* variables = nullptr;
    /// What the node's column segments may take.
    double segment_bytes = 0;
    /// Functions whose calls stand for the expression that is bound, the outermost first.
    std::vector<Oid> inlined = {};
    BindPurpose purpose = BindPurpose::kExecute;
    /// Of SQL that the server wrote to enforce a constraint: the tables whose policies do not apply,
    /// because the constraint covers all their rows. Other tables keep their policies.
    std::vector<Oid> constrained_tables = {};
    /// See BoundStatement::positioned.
    bool is_for_cursor = false;
    /// No constraint may count on rows that are about to leave.
    Detaching detaching = Detaching::kBySnapshot;
    /// Unless it is kNone, the syntax tree has to outlive the plan's runs.
    PastReads past_reads = PastReads::kNone;
    /// The table that CREATE TABLE is defining. It is not in the catalog yet, but a regclass
    /// constant can name it.
    const RelationDescriptor* new_table = nullptr;
    LiteralParameters* literals = nullptr;  ///< null: the plan is not kept for other texts
    PartitionChoice* partitions = nullptr;  ///< null: tables have all their partitions
};

}  // namespace aerolith
