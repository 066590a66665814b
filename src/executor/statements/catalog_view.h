#pragma once

#include <string>
#include <vector>

#include "catalog/catalog.h"
#include "functions/eval_context.h"
#include "parser/parser.h"
#include "planner/bind/bind_environment.h"
#include "txn/node_storage.h"
#include "txn/transaction.h"

namespace aerolith {

/// The catalog as one session sees it, and who that session is: all that most system views need.
class CatalogView {
  public:
    virtual ~CatalogView() = default;

    /// As of the last change of this transaction.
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
    /// What the rows of a table take in the store; an estimate.
    virtual double stored_bytes(const RelationDescriptor& table) = 0;
    /// What the node's column segments may take.
    virtual double segment_bytes() = 0;
    /// Of the function that runs a statement which may read them.
    virtual Variables* variables() = 0;

    const FormatSettings& format() { return eval().format(); }
    BindEnvironment bind_environment() {
        return BindEnvironment{
            catalog(),
            search_path(),
            database_name(),
            eval(),
            parser_,
            temporary_schema_name(),
            current_role(),
            database(),
            [this](const RelationDescriptor& table) { return stored_bytes(table); },
            variables(),
            segment_bytes()};
    }

  private:
    Parser parser_;
};

}  // namespace aerolith
