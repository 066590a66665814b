#include "ddl/tables/expiry_options.h"

#include <charconv>

#include "ddl/dependency_lock.h"
#include "ddl/tables/storage_clauses.h"
#include "ddl/utility_binder.h"
#include "planner/bind/stored/define.h"
#include "planner/bind/stored/stored_trees.h"
#include "types/boolean/boolean.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith {
namespace {

Result<StoredTree> define_expiry(const std::string& sql, const RelationDescriptor& table,
                                 StatementContext& context) {
    const std::shared_ptr<const ast::Expr> syntax = TRY(Parser().parse_expression(sql));
    BindEnvironment environment = context.bind_environment();
    StoredTree tree =
        TRY(define_expression(*syntax, BoundTree::Kind::kExpiry, &table, environment));
    const Type type =
        TRY(UtilityBinder(environment).bind_stored(*tree, &table, numbered_row(table)))->type;
    // An implicit cast would make the time zone of the job decide which rows are deleted.
    if (base_type(type).oid == type_oid::kTimestamptz) return tree;
    return error(SqlState::kDatatypeMismatch,
                 "{} must be of type timestamp with time zone, not type {}", kExpirationExpression,
                 format_type(type))
        .hint("Convert a timestamp without time zone with AT TIME ZONE.");
}

Status set_expiry_option(const ast::Option& option, RelationDescriptor& table,
                         StatementContext& context) {
    if (!option.name_space.empty())
        return error(SqlState::kInvalidParameterValue, "unrecognized parameter \"{}.{}\"",
                     option.name_space, option.name);
    if (option.name == "ttl_expire_after")
        return not_supported("ttl_expire_after", option.location)
            .hint("Add a column for the time of insertion, and use ttl_expiration_expression.");
    if (option.name == "ttl" && !parse_boolean_word(option_text(option)).value_or(false))
        return Error(SqlState::kInvalidParameterValue, "option \"ttl\" can only be set to on")
            .hint("Use ALTER TABLE ... RESET (ttl) to turn row expiry off.");
    if (option.name != kExpirationExpression) return {};
    if (table.kind != RelationKind::kTable || table.temporary)
        return error(SqlState::kWrongObjectType, "cannot set row expiry on relation \"{}\"",
                     table.name)
            .detail("Only the rows of permanent tables can expire.");
    const std::string sql = option_text(option);
    Result<StoredTree> tree = define_expiry(sql, table, context);
    if (!tree.ok() && tree.error().diagnostic().position >= 0)
        return tree.take_error().in_query(sql);
    table.expiry = TRY(std::move(tree));
    return {};
}

}  // namespace

Result<ExpiryOptions> ExpiryOptions::of(const RelationDescriptor& table) {
    constexpr std::string_view kCron = "ttl_job_cron";
    const bool has_cron = std::ranges::any_of(
        table.options, [&](const std::string& each) { return each.starts_with(kCron); });
    const std::optional<CronSchedule> schedule = CronSchedule::parse(
        has_cron ? table.option(kCron) : "@hourly", CronSchedule::Dialect::kRowExpiry);
    if (!schedule)
        return error(SqlState::kInvalidParameterValue, "invalid value for option \"{}\": {}", kCron,
                     table.option(kCron))
            .detail(
                "Valid values are five numeric cron fields, \"@hourly\", \"@daily\", \"@weekly\", "
                "\"@monthly\", \"@yearly\", and \"@every\" with an interval of at least one "
                "second.");
    ExpiryOptions options{*schedule};
    const auto read = [&](std::string_view name, std::size_t& number) {
        const std::string_view text = table.option(name);
        std::from_chars(text.data(), text.data() + text.size(), number);
    };
    read("ttl_select_batch_size", options.select_batch_size);
    read("ttl_delete_batch_size", options.delete_batch_size);
    read("ttl_delete_rate_limit", options.delete_rate_limit);
    options.is_paused = parse_boolean_word(table.option("ttl_pause")).value_or(false);
    return options;
}

bool is_expiry_option(std::string_view option) {
    return option == "ttl" || option.starts_with("ttl_");
}

Status change_expiry(ast::List<ast::Option> options, bool resets, RelationDescriptor& table,
                     StatementContext& context) {
    if (std::ranges::none_of(options, is_expiry_option, &ast::Option::name)) return {};
    // Waits for a running batch, so that no row is deleted by the old options after the commit.
    TRY(lock_for_dependency(table.oid, true, context));
    for (const ast::Option& option : options) {
        if (!is_expiry_option(option.name)) continue;
        if (!resets) {
            TRY(set_expiry_option(option, table, context));
        } else if (option.name_space.empty() &&
                   (option.name == "ttl" || option.name == kExpirationExpression)) {
            table.expiry.reset();
            std::erase_if(table.options, is_expiry_option);
        }
    }
    if (!resets && !table.expiry)
        return error(SqlState::kInvalidParameterValue, "row expiry options require \"{}\"",
                     kExpirationExpression);
    TRY(ExpiryOptions::of(table));
    return {};
}

}  // namespace aerolith
