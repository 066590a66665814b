#include "features/models/training_query.h"

#include "ddl/inner_query.h"
#include "ddl/utility_binder.h"
#include "executor/operator.h"
#include "features/models/model_language.h"
#include "planner/logical/make.h"
#include "planner/planner.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith::ml {
namespace {

/// Returns the type as which a model takes values of `type`, or kInvalidOid.
Oid feature_type_for(Type type) {
    const auto is_number = [](Oid oid) {
        return oid == type_oid::kInt2 || oid == type_oid::kInt4 || oid == type_oid::kInt8 ||
               oid == type_oid::kFloat4 || oid == type_oid::kFloat8 || oid == type_oid::kNumeric;
    };
    const TypeInfo& info = type_info(base_type(type).oid);
    if (is_number(info.oid)) return type_oid::kFloat8;
    if (info.oid == type_oid::kBool) return type_oid::kBool;
    if (info.category == 'S' || info.kind == 'e') return type_oid::kText;
    return info.is_array() && is_number(base_type({info.element}).oid) ? type_oid::kFloat8Array
                                                                       : kInvalidOid;
}

Error unusable_column(const ResultField& field, std::string_view role, std::string hint) {
    return error(SqlState::kDatatypeMismatch, "column \"{}\" of type {} cannot be {}", field.name,
                 format_type(field.type), role)
        .hint(std::move(hint));
}

/// Assigns the columns of a training query to their roles, in the order of TrainingSetBuilder.
class TrainingColumns {
  public:
    Status choose(const std::vector<ResultField>& fields, const ModelOptions& options) {
        std::set<std::string_view> names;
        for (const ResultField& field : fields) {
            if (!names.insert(field.name).second)
                return error(SqlState::kDuplicateColumn, "column \"{}\" specified more than once",
                             field.name);
            if (field.name == options.label || field.name == options.split_column) continue;
            const Oid type = feature_type_for(field.type);
            if (type == kInvalidOid)
                return unusable_column(field, "a feature",
                                       "Omit it, or convert it to a number, an array of numbers, a "
                                       "boolean or text.");
            add(field, type);
        }
        if (columns.empty())
            return Error(SqlState::kInvalidObjectDefinition,
                         "the query of the model has no features");
        if (!options.label.empty())
            TRY(add_label(*TRY(find(fields, options.label, "input_label_cols")),
                          options.type->task));
        if (options.split_column.empty()) return {};
        const ResultField& split = *TRY(find(fields, options.split_column, "data_split_col"));
        if (feature_type_for(split.type) != type_oid::kBool || split.name == options.label)
            return unusable_column(
                split, "the data_split_col",
                "Use a separate boolean column that is true in the held-out rows.");
        add(split, type_oid::kBool);
        return {};
    }

    std::vector<ModelFeature> columns;
    std::vector<const ResultField*> sources;
    Oid result = type_oid::kInt4;  // the number of a cluster, unless there is a label

  private:
    static Result<const ResultField*> find(const std::vector<ResultField>& fields,
                                           const std::string& name, std::string_view option) {
        const auto found = std::ranges::find(fields, name, &ResultField::name);
        if (found != fields.end()) return &*found;
        return error(SqlState::kUndefinedColumn, "the query of the model has no column \"{}\"",
                     name)
            .hint(fmt::format("Name one of its columns in the option {}.", option));
    }

    Status add_label(const ResultField& field, Task task) {
        result = feature_type_for(field.type);
        if (task == Task::kRegression && result != type_oid::kFloat8)
            return unusable_column(field, "the label of a regression",
                                   "Use a number, or logistic_reg or boosted_tree_classifier.");
        if (task == Task::kClassification && result == type_oid::kFloat8)
            result = base_type(field.type).oid;
        if (task == Task::kClassification && !is_class_type(result))
            return unusable_column(field, "the label of a classification",
                                   "Convert it to an integer, a boolean or text.");
        add(field, task == Task::kRegression ? type_oid::kFloat8 : type_oid::kText);
        return {};
    }

    void add(const ResultField& field, Oid type) {
        columns.push_back({field.name, type});
        sources.push_back(&field);
    }
};

}  // namespace

Result<TrainingRows> read_training_rows(const ast::Statement& query, const ModelOptions& options,
                                        Job& job, StatementContext& context) {
    const auto bind = [&] {
        BindEnvironment environment = context.bind_environment();
        environment.as_of_mode = AsOfMode::kQueries;
        return bind_statement(query, environment, {});
    };
    BoundStatement bound = TRY(prepare_query(bind, context));
    for (const TableUse& use : bound.tables)
        if (use.access == TableAccess::kWrite)
            return not_supported("a data-modifying statement in CREATE MODEL");
    TrainingColumns chosen;
    TRY(chosen.choose(bound.fields, options));

    const UtilityBinder binder(context.bind_environment());  // keeps the functions of casts alive
    std::vector<ProjectItem> items;
    for (std::size_t i = 0; i < chosen.columns.size(); ++i) {
        const ResultField& field = *chosen.sources[i];
        const Type type{chosen.columns[i].type};
        ExprPtr value = TRY(binder.coercer().coerce(make_column(field.id, field.type), type,
                                                    CastContext::kExplicit));
        items.push_back({{bound.next_column++, field.name, type}, std::move(value)});
    }
    const PhysicalPlanPtr plan = plan_query(project_above(std::move(bound.plan), std::move(items)),
                                            bound.tables, context.eval());

    TrainingRows rows{{std::move(chosen.columns), options}, chosen.result};
    CallbackSink sink([&](Chunk& chunk) {
        job.advance(chunk.size);
        return rows.builder.add(chunk);
    });
    TRY(context.run_plan(plan, sink));
    return rows;
}

}  // namespace aerolith::ml
