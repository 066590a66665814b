#include "planner/deparse/standard_body.h"

#include <boost/algorithm/string/trim.hpp>

#include "planner/bind/argument_names.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/statement.h"
#include "planner/deparse/catalog_names.h"
#include "planner/deparse/deparser.h"
#include "planner/deparse/stored_sql.h"
#include "types/own/own_types.h"

namespace aerolith {
namespace {

/// With the fields of those that are rows, for their types only.
class ArgumentsAndFields final : public Variables {
  public:
    explicit ArgumentsAndFields(const FunctionDescriptor& function) : whole_(function) {}

    Result<std::optional<Variable>> find(std::span<const std::string_view> name) override {
        if (auto found = TRY(whole_.find(name)); found || name.size() < 2) return found;
        std::optional<Variable> row = TRY(whole_.find(name.first(name.size() - 1)));
        if (!row) return row;
        for (const RowTypeField& field : row_type_fields(type_info(row->places[0].type.oid))) {
            if (field.name != name.back()) continue;
            row->places[0].type = field.type;
            return row;
        }
        return std::optional<Variable>();
    }
    std::vector<Oid> parameter_types() const override { return whole_.parameter_types(); }
    Conflict conflict() const override { return whole_.conflict(); }

  private:
    ArgumentNames whole_;
};

/// A statement that cannot be printed: as it was written, with the schemas of what it names.
Result<StoredSql> qualified(const RawStatement& raw, const FunctionDescriptor& function,
                            BindEnvironment environment) {
    StoredSql stored;
    stored.text = function.body.substr(static_cast<std::size_t>(raw.begin),
                                       static_cast<std::size_t>(raw.length));
    ArgumentsAndFields arguments(function);
    environment.variables = &arguments;
    ParameterTypes parameters(function.input_types(), false);
    BindContext context(environment, parameters);
    std::vector<NameLookup::Named> named;
    context.names.report_to(named);
    const RawStatement alone = TRY(Parser().parse(stored.text)).front();
    if (!bind_whole(context, *alone.statement).ok()) return stored;
    for (const NameLookup::Named& name : named) stored.uses.insert({name.object, 0});
    for (const RelationAccess& access : context.uses.accesses()) {
        if (access.role != kInvalidOid) continue;
        stored.uses.insert({access.relation, 0});
        for (const auto* columns : {&access.selected, &access.inserted, &access.updated})
            for (std::int16_t column : *columns) stored.uses.insert({access.relation, column});
    }
    context.names.qualify(stored.text);
    return stored;
}

constexpr std::string_view kStoredReturn = "SELECT ";

/// Returns whether the body came from RETURN rather than BEGIN ATOMIC.
bool is_return(std::string_view body) {
    return body.starts_with(kStoredReturn) && !body.ends_with(';') &&
           Parser().parse_expression(body.substr(kStoredReturn.size())).ok();
}

bool is_printable(const ast::SelectStatement& query) {
    return !query.into &&
           (!query.with || std::ranges::all_of(query.with->expressions, [](const auto& each) {
               return each.query->kind == ast::StatementKind::kSelect;
           }));
}

class BodyPrinter {
  public:
    BodyPrinter(const FunctionDescriptor& function, BindEnvironment environment,
                const PrintOptions& options, bool names_arguments)
        : function_(function),
          arguments_(function),
          environment_(std::move(environment)),
          options_(options),
          names_arguments_(names_arguments),
          is_return_(is_return(function.body)) {
        environment_.variables = &arguments_;
        environment_.purpose = BindPurpose::kDescribe;
        environment_.past_reads = PastReads::kNone;  // they would be printed without their time
    }

    bool is_value() const { return is_return_; }

    /// The value, or each statement on lines of its own.
    Result<std::string> print() {
        std::string text;
        for (const RawStatement& raw : TRY(Parser().parse(function_.body))) {
            const std::optional<std::string> printed =
                reads_back(*raw.statement) ? print(*raw.statement, options_, names_arguments_)
                                           : std::nullopt;
            const std::string one = printed ? *printed : TRY(as_written(raw));
            if (is_return_) return printed ? one : one.substr(kStoredReturn.size());
            text += "\n " + boost::trim_left_copy(one) + ";";
        }
        return text;
    }

  private:
    Result<std::string> as_written(const RawStatement& raw) const {
        StoredSql stored = TRY(qualified(raw, function_, environment_));
        if (std::ranges::all_of(stored.uses, [&](ObjectUse use) { return is_meant(use.relation); }))
            return std::move(stored.text);
        return function_.body.substr(static_cast<std::size_t>(raw.begin),
                                     static_cast<std::size_t>(raw.length));
    }

    /// A function must not stop working for what the printer gets wrong.
    bool reads_back(const ast::Statement& statement) {
        const CatalogNames names{environment_.catalog, {}};
        const FormatSettings format;
        const std::optional<std::string> text = print(statement, {names, format}, false);
        if (!text) return false;
        const std::string sql = is_return_ ? std::string(kStoredReturn) + *text : *text;
        const Result<std::vector<RawStatement>> again = Parser().parse(sql);
        return again.ok() && print(*again->front().statement, {names, format}, false);
    }

    std::optional<std::string> print(const ast::Statement& statement, const PrintOptions& options,
                                     bool names_arguments) {
        const auto* query = statement.try_as<ast::SelectStatement>();
        if (!query || !is_printable(*query)) return std::nullopt;
        ParameterTypes parameters(function_.input_types(), false);
        Binder binder(environment_, parameters);
        binder.record_form();
        const Result<BoundStatement> bound = binder.bind(*query);
        if (!bound.ok()) return std::nullopt;
        Deparser deparser(options.names, options.format, false);
        std::uint32_t number = 0;
        for (const FunctionParameter& parameter : function_.parameters) {
            if (!names_arguments || !parameter.is_input()) continue;
            if (!parameter.name.empty())
                deparser.name_parameter(number, function_.name, parameter.name);
            ++number;
        }
        std::string text = deparser.print_in_body(*binder.recorded_query(), is_return_);
        // In a statement that is stored as it was written, this search path may find other objects.
        for (const RelationAccess& access : binder.accesses())
            if (access.role == kInvalidOid && !is_meant(access.relation)) return std::nullopt;
        for (Oid object : deparser.named())
            if (!is_meant(object)) return std::nullopt;
        return text;
    }

    bool is_meant(Oid object) const {
        return object < kFirstUserOid || object == function_.oid ||
               std::ranges::count(function_.depends_on, object, &ObjectUse::relation) > 0;
    }

    const FunctionDescriptor& function_;
    ArgumentNames arguments_;
    BindEnvironment environment_;
    const PrintOptions& options_;
    const bool names_arguments_, is_return_;
};

}  // namespace

Result<std::set<ObjectUse>> uses_of_body(const FunctionDescriptor& function,
                                         BindEnvironment environment) {
    ArgumentNames arguments(function);
    environment.variables = &arguments;
    environment.purpose = BindPurpose::kDescribe;
    const CatalogNames names{environment.catalog, {}};
    const FormatSettings format;
    std::set<ObjectUse> uses;
    for (const RawStatement& raw : TRY(Parser().parse(function.body))) {
        const auto* query = raw.statement->try_as<ast::SelectStatement>();
        if (query && is_printable(*query)) {
            Result<StoredSql> stored = print_query(*query, nullptr, environment, {names, format});
            if (!stored.ok()) stored = TRY(qualified(raw, function, environment));
            uses.merge(stored->uses);
        } else if (query || raw.kind == ast::StatementKind::kInsert ||
                   raw.kind == ast::StatementKind::kUpdate ||
                   raw.kind == ast::StatementKind::kDelete ||
                   raw.kind == ast::StatementKind::kMerge) {
            uses.merge(TRY(qualified(raw, function, environment)).uses);
        } else {
            return Error(SqlState::kFeatureNotSupported,
                         "this statement is not yet supported in unquoted SQL function body");
        }
    }
    std::erase_if(uses, [](const ObjectUse& use) { return use.relation < kFirstUserOid; });
    return uses;
}

Result<std::string> stored_body(const FunctionDescriptor& function, BindEnvironment environment,
                                const PrintOptions& options) {
    BodyPrinter printer(function, std::move(environment), options, false);
    const std::string text = TRY(printer.print());
    return printer.is_value() ? std::string(kStoredReturn) + text : text;
}

Result<std::string> shown_body(const FunctionDescriptor& function, BindEnvironment environment,
                               const PrintOptions& options) {
    BodyPrinter printer(function, std::move(environment), options, true);
    const std::string text = TRY(printer.print());
    return printer.is_value() ? "RETURN " + text : "BEGIN ATOMIC" + text + "\nEND";
}

}  // namespace aerolith
