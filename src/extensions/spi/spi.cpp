// The extensions moddatetime and insert_username (PostgreSQL manual, F.41): triggers that set the column that their
// argument names.
#include "extensions/support/definitions.h"

namespace aerolith {
namespace {

struct ColumnTrigger {
    std::string_view name, comment;
    std::string_view operations, types, type_words, value;  // SQL fragments
};

BuiltInExtension column_trigger_extension(const ColumnTrigger& trigger) {
    BuiltInExtension extension{trigger.name, "1.0", trigger.comment};
    extension.trusted = false;
    extension.script = fmt::format(R"(
        CREATE FUNCTION {0}() RETURNS trigger LANGUAGE plpgsql
        SET search_path = pg_catalog, pg_temp AS $$
        DECLARE
            column_type regtype;
        BEGIN
            IF TG_LEVEL <> 'ROW' THEN
                RAISE internal_error USING MESSAGE = '{0}: must be fired for row';
            ELSIF TG_WHEN <> 'BEFORE' THEN
                RAISE internal_error USING MESSAGE = '{0}: must be fired before event';
            ELSIF TG_OP NOT IN ({1}) THEN
                RAISE internal_error USING MESSAGE = format('{0}: cannot process %s events', TG_OP);
            ELSIF TG_NARGS <> 1 THEN
                RAISE internal_error USING
                    MESSAGE = format('{0} (%s): A single argument was expected', TG_TABLE_NAME);
            END IF;
            SELECT atttypid INTO column_type FROM pg_attribute
                WHERE attrelid = TG_RELID AND attname = TG_ARGV[0]::name AND attnum > 0;
            IF column_type IS NULL THEN
                RAISE triggered_action_exception USING
                    MESSAGE = format('"%s" has no attribute "%s"', TG_TABLE_NAME, TG_ARGV[0]);
            ELSIF column_type <> ALL ('{{{2}}}'::regtype[]) THEN
                RAISE triggered_action_exception USING MESSAGE =
                    format('attribute "%s" of "%s" must be type {3}', TG_ARGV[0], TG_TABLE_NAME);
            END IF;
            RETURN jsonb_populate_record(NEW, jsonb_build_object(TG_ARGV[0], {4}));
        END $$;)",
                                   trigger.name, trigger.operations, trigger.types,
                                   trigger.type_words, trigger.value);
    return extension;
}

}  // namespace

BuiltInExtension moddatetime_extension() {
    return column_trigger_extension({"moddatetime", "functions for tracking last modification time",
                                     "'UPDATE'", "timestamp,timestamptz",
                                     "TIMESTAMP or TIMESTAMPTZ", "now()"});
}

BuiltInExtension insert_username_extension() {
    return column_trigger_extension({"insert_username",
                                     "functions for tracking who changed a table",
                                     "'INSERT', 'UPDATE'", "text", "TEXT", "CURRENT_USER"});
}

}  // namespace aerolith
