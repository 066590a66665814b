#pragma once

#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "functions/eval_context.h"
#include "parser/parser.h"
#include "planner/bind/bind_environment.h"
#include "txn/node/node_storage.h"
#include "txn/transaction.h"

namespace aerolith {

/// A session's view of the catalog, together with the session's identity. This is the subset of StatementContext that
/// most system views need.
class CatalogView {
  public:
    virtual ~CatalogView() = default;

    /// Returns the catalog, including this transaction's changes so far.
    virtual const Catalog& catalog() = 0;
    virtual const std::vector<Oid>& search_path() = 0;
    virtual std::string temporary_schema_name() = 0;
    virtual Oid database() = 0;
    virtual std::string database_name() = 0;
    virtual Oid current_role() = 0;
    virtual Transaction& transaction() = 0;
    virtual NodeStorage& storage() = 0;
    virtual EvalContext& eval() = 0;
    virtual CancelToken& cancel_token() = 0;
    /// Returns the size of the table's rows in bytes for the planner, which accepts an estimate that is a second old.
    /// Commands use table_bytes().
    virtual double planned_bytes(const RelationDescriptor& table) = 0;
    /// Returns the number of bytes that this node may use for columnar segments.
    virtual double segment_bytes() = 0;
    /// Returns the variables of the routine that is running the statement, or nullptr if the statement cannot reference
    /// any.
    virtual Variables* variables() = 0;

    const FormatSettings& format() { return eval().format(); }
    BindEnvironment bind_environment(BindPurpose purpose = BindPurpose::kExecute) {
        return BindEnvironment{
            catalog(),
            search_path(),
            database_name(),
            eval(),
            parser_,
            temporary_schema_name(),
            current_role(),
            database(),
            [this](const RelationDescriptor& table) { return planned_bytes(table); },
            variables(),
            segment_bytes(),
            {},
            purpose};
    }

  private:
    Parser parser_;
};

}  // namespace aerolith
