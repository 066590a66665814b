#include "catalog/parameter_acl.h"
#include "ddl/access/authorize.h"
#include "ddl/sharding/operator_statement.h"
#include "functions/text/text_functions.h"
#include "parser/ast/cursor.h"
#include "parser/ast/explain.h"
#include "parser/ast/prepare.h"
#include "parser/ast/setting.h"
#include "session/state/session_hooks.h"
#include "session/state/session_transaction.h"
#include "session/state/statement_support.h"
#include "session/statements/session_statements.h"
#include "session/statements/transaction_statements.h"
#include "types/datetime/interval.h"

namespace aerolith {
namespace {

ResultField text_field(std::string_view name) {
    return {std::string(name), {type_oid::kText}, 0};
}

/// Normalizes the value of SET TIME ZONE INTERVAL '-8' HOUR. An invalid interval is reported later, when it is set.
std::string interval_text(const ast::SettingValue& value) {
    std::int32_t typmod = -1;
    if (!value.type->type_modifiers.empty()) {
        const auto& fields = value.type->type_modifiers[0]->as<ast::Constant>();
        typmod = static_cast<std::int32_t>(fields.integer) << 16 | 0xFFFF;
    }
    std::string text(value.constant->text);
    const Result<Interval> interval = parse_interval(text, typmod, FormatSettings());
    if (interval.ok()) {
        text.clear();
        print_interval(*interval, IntervalStyle::kPostgres, text);
    }
    return fmt::format("INTERVAL '{}'", text);
}

std::string value_text(const ast::SettingValue& value) {
    if (value.type) return interval_text(value);
    const ast::Constant& constant = *value.constant;
    switch (constant.type) {
        case ast::Constant::Type::kInteger:
            return std::to_string(constant.integer);
        case ast::Constant::Type::kBoolean:
            return constant.integer ? "on" : "off";
        default:
            return std::string(constant.text);
    }
}

Status set_session_characteristics(const ast::TransactionModes& modes, SessionSettings& settings) {
    if (modes.isolation != ast::IsolationLevel::kDefault) {
        static constexpr std::string_view kNames[] = {"", "read uncommitted", "read committed",
                                                      "repeatable read", "serializable"};
        TRY(settings.set(*find_setting("default_transaction_isolation"),
                         kNames[static_cast<int>(modes.isolation)], false));
    }
    if (modes.read_only_given)
        TRY(settings.set(*find_setting("default_transaction_read_only"),
                         modes.read_only ? "on" : "off", false));
    if (modes.deferrable_given)
        TRY(settings.set(*find_setting("default_transaction_deferrable"),
                         modes.deferrable ? "on" : "off", false));
    return {};
}

}  // namespace

std::string setting_text(const ast::SetStatement& statement) {
    bool names = find_setting(statement.name) && (statement.name == "search_path");
    std::string text;
    for (const ast::SettingValue& value : statement.values) {
        if (!text.empty()) text += ", ";
        std::string item = value_text(value);
        const bool is_number =
            item.find_first_not_of("0123456789") == std::string::npos && !item.empty();
        text += names && !is_number ? quoted_name(item) : item;
    }
    return text;
}

Result<std::string> execute_set(const ast::Statement& syntax, SessionContext& session,
                                SessionTransaction& transaction) {
    const auto& statement = syntax.as<ast::SetStatement>();
    auto outside_block = [&](std::string_view command) {
        if (session.in_transaction_block()) return;
        warn(error(SqlState::kNoActiveSqlTransaction, "{} can only be used in transaction blocks",
                   command),
             session);
    };
    switch (statement.set_kind) {
        case ast::SetKind::kValue: {
            const SettingSpec* spec = TRY(session.settings().get_or_declare(statement.name));
            if (statement.is_local) outside_block("SET LOCAL");
            TRY(session.settings().set(*spec, setting_text(statement), statement.is_local));
            return std::string("SET");
        }
        case ast::SetKind::kDefault: {
            const SettingSpec* spec = TRY(session.settings().get(statement.name));
            Settings& settings = session.settings();
            TRY(statement.is_local ? settings.set(*spec, settings.initial_value(*spec), true)
                                   : settings.reset(*spec));
            return std::string("SET");
        }
        case ast::SetKind::kReset: {
            const SettingSpec* spec = TRY(session.settings().get(statement.name));
            if (spec->name == "transaction_isolation" || spec->name == "transaction_read_only" ||
                spec->name == "transaction_deferrable")
                return error(SqlState::kFeatureNotSupported, "parameter \"{}\" cannot be reset",
                             spec->name);
            TRY(session.settings().reset(*spec));
            return std::string("RESET");
        }
        case ast::SetKind::kResetAll:
            session.settings().reset_all();
            return std::string("RESET");
        case ast::SetKind::kTransaction:
            outside_block("SET TRANSACTION");
            TRY(apply_modes(statement.modes, transaction));
            return std::string("SET");
        case ast::SetKind::kSessionCharacteristics:
            TRY(set_session_characteristics(statement.modes, session.settings()));
            return std::string("SET");
        case ast::SetKind::kTransactionSnapshot:
            outside_block("SET TRANSACTION");
            TRY(import_snapshot(value_text(statement.values[0]), session, transaction));
            return std::string("SET");
        case ast::SetKind::kCurrent:
            return not_supported("SET ... FROM CURRENT");
    }
    UNREACHABLE();
}

Result<std::optional<std::string>> value_to_keep(const ast::SetStatement& statement,
                                                 SessionSettings& settings) {
    (void)settings.find_or_declare(statement.name);  // as in PostgreSQL
    std::optional<std::string> value;
    if (statement.set_kind == ast::SetKind::kCurrent)
        value = settings.show(*TRY(settings.get(statement.name)));
    else if (statement.set_kind == ast::SetKind::kValue)
        value = setting_text(statement);
    return value;
}

Result<std::string> execute_alter_system(const ast::Statement& syntax, SessionContext& session,
                                         SessionFeatures& features) {
    const ast::SetStatement& statement = *syntax.as<ast::AlterSystemStatement>().set;
    if (session.in_transaction_block() || session.call_stack().is_running())
        return Error(SqlState::kActiveSqlTransaction,
                     session.in_transaction_block()
                         ? "ALTER SYSTEM cannot run inside a transaction block"
                         : "ALTER SYSTEM cannot be executed from a function");
    const bool is_all = statement.set_kind == ast::SetKind::kResetAll;
    if (is_all ? !authority_of(session).is_superuser(session.current_role())
               : !has_parameter_privilege(session.current_role(), statement.name,
                                          privilege::kAlterSystem, session.catalog(),
                                          session.database()))
        return Error(
            SqlState::kInsufficientPrivilege,
            is_all ? "permission denied to perform ALTER SYSTEM RESET ALL"
                   : fmt::format("permission denied to set parameter \"{}\"", statement.name));
    TRY(check_host_command("ALTER SYSTEM", session));
    if (is_all) {
        TRY(session.parts().setting_files->reset_all());
    } else {
        const std::optional<std::string> value = TRY(value_to_keep(statement, session.settings()));
        const std::string name = TRY(try_file_setting(statement.name, value));
        TRY(session.parts().setting_files->alter(name, value));
        if (value) features.notify(&SessionHooks::on_stored_setting, name, *value);
    }
    return std::string("ALTER SYSTEM");
}

std::vector<ResultField> show_fields(const ast::ShowStatement& statement,
                                     SessionSettings& settings) {
    if (statement.name == "all")
        return {text_field("name"), text_field("setting"), text_field("description")};
    const SettingSpec* spec = settings.find(statement.name);
    return {text_field(spec ? spec->name : statement.name)};
}

Result<std::string> execute_show(const ast::Statement& syntax, SessionContext& session,
                                 Client& client) {
    const auto& statement = syntax.as<ast::ShowStatement>();
    Chunk rows;
    auto add_row = [&](std::initializer_list<std::string> values) {
        if (rows.columns.empty()) {
            for (std::size_t i = 0; i < values.size(); ++i)
                rows.columns.emplace_back(Type{type_oid::kText});
        }
        std::size_t column = 0;
        for (const std::string& value : values)
            rows.columns[column++].set_value(rows.size, Value::text(value));
        ++rows.size;
    };
    if (statement.name == "all") {
        for (const SettingSpec& spec : all_settings()) {
            if (is_listed(spec) && session.roles().may_see(spec))
                add_row({std::string(spec.name), session.settings().show(spec),
                         std::string(spec.summary)});
        }
    } else {
        const SettingSpec* spec = TRY(session.settings().get(statement.name));
        add_row({TRY(session.roles().shown_setting(*spec))});
    }
    TRY(client.describe_rows(show_fields(statement, session.settings()), {}));
    TRY(client.send_rows(rows, {}));
    return std::string("SHOW");
}

}  // namespace aerolith
