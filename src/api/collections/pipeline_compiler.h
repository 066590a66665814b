#pragma once

#include "api/collections/pipeline_rows.h"
#include "api/core/json.h"

namespace aerolith::api::collections {

/// Translates an aggregation pipeline into one SELECT statement (docs/api/pipelines.md). SQL does the relational work.
/// Filters, projections and expressions are parameters of the functions in functions/json/pipelines, so the statement
/// does not grow with them.
class PipelineCompiler {
  public:
    PipelineCompiler(const Gateway& gateway, SqlSession& session)
        : gateway_(gateway), session_(session) {}

    /// Returns a statement whose only column is the resulting documents. `pipeline` is a JSON array. Fails with 0A000
    /// for an unsupported stage or operator, 22023 for an invalid operand, and 54001 if the pipeline is too large.
    Result<Sql> compile(const CollectionName& name, std::string_view pipeline);
    /// Returns the collections that the statement reads.
    const std::vector<RelationPtr>& tables() const { return tables_; }

  private:
    /// The variables that enclosing $lookup stages define.
    struct Variables {
        Sql values{"'null'::jsonb"};  ///< an object with a member for each that is not missing
        std::set<std::string, std::less<>> names;
    };
    /// The condition of a $lookup: one of the local values must be among those of the foreign field.
    struct JoinKey {
        Sql local_values;  ///< a nonempty jsonb array
        std::string foreign_field;
        bool is_expression = false;  ///< the field is read as in an expression, not as in a filter
    };

    Status run(const Json& pipeline, PipelineRows& rows);
    Status apply(std::string_view stage, const Json& operand, PipelineRows& rows);
    Status match(const Json& filter, PipelineRows& rows);
    Result<Sql> condition(const Json& filter, const PipelineRows& rows);
    Result<Sql> plain_condition(const Json& filter, const PipelineRows& rows);
    Status project(const Json& operand, bool adds, PipelineRows& rows);
    Status replace_root(const Json& root, PipelineRows& rows);
    Status unwind(const Json& operand, PipelineRows& rows);
    Status facet(const Json& operand, PipelineRows& rows);

    // pipeline_group.cpp
    Status group(const Json& operand, PipelineRows& rows);
    Result<Sql> group_id(const Json& id, PipelineRows& rows, Sql& keys);
    Result<Sql> accumulator(const Json& source, PipelineRows& rows, const Sql& order_key);

    // pipeline_lookup.cpp
    Status lookup(const Json& operand, PipelineRows& rows);
    Result<Variables> define_variables(const Json* definitions, PipelineRows& rows);
    Sql join(const JoinKey& key, const CollectionName& from, PipelineRows& rows);

    Result<PipelineRows> open(const CollectionName& name);
    /// Returns the value of an aggregation expression.
    Result<Sql> expression(const Json& source, const PipelineRows& rows);
    /// Returns function(document, source, variables).
    Result<Sql> call(SqlText function, const std::string& source,
                     const pipelines::Dependencies& used, const PipelineRows& rows);
    /// Returns a name that no other column of the statement has.
    Sql new_name() { return Sql().name(fmt::format("${}", ++names_)); }
    /// Returns the name of a column with `value`, which exists after the next rows.nest().
    Sql column(Sql value, PipelineRows& rows);
    /// Adds to the size of all expressions, and returns `sql`.
    Result<Sql> counted(Sql sql);
    /// Like parse_plain_field_path(), for a path that is written into the statement once for each step.
    static Result<std::vector<FieldPathStep>> parse_target(std::string_view text);

    const Gateway& gateway_;
    SqlSession& session_;
    std::vector<RelationPtr> tables_;
    Variables variables_;
    std::size_t stages_ = 0, names_ = 0, expression_bytes_ = 0;
};

}  // namespace aerolith::api::collections
