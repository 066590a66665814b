#include "wire/protocol/diagnostics.h"

#include "types/text/utf8.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

namespace {

/// Converts a byte offset in UTF-8 `text` to a 1-based character position.
std::size_t character_position(std::string_view text, int byte_offset) {
    return 1 + count_characters(text.substr(0, static_cast<std::size_t>(byte_offset)));
}

Result<Diagnostic> encode(Diagnostic diagnostic, const Encoding& encoding) {
    for (std::string Diagnostic::*text :
         {&Diagnostic::message, &Diagnostic::detail, &Diagnostic::hint, &Diagnostic::context,
          &Diagnostic::internal_query, &Diagnostic::schema_name, &Diagnostic::table_name,
          &Diagnostic::column_name, &Diagnostic::data_type_name, &Diagnostic::constraint_name}) {
        std::string encoded;
        TRY(encode_text(encoding, diagnostic.*text, encoded));
        diagnostic.*text = std::move(encoded);
    }
    return diagnostic;
}

/// Drivers recognize some errors by the name of the PostgreSQL function that raises them, and then prepare the
/// statement again.
std::string_view routine_of(const Diagnostic& diagnostic) {
    if (diagnostic.reason == ErrorReason::kResultTypeChanged) return "RevalidateCachedQuery";
    if (diagnostic.reason == ErrorReason::kUnknownStatement) return "FetchPreparedStatement";
    if (diagnostic.reason == ErrorReason::kAssignmentType) return "transformAssignedExpr";
    return diagnostic.source.function;
}

void append_encoded(std::string& out, const Diagnostic& diagnostic, std::string_view statement) {
    MessageWriter message(out, diagnostic.severity >= Severity::kError ? 'E' : 'N');
    auto field = [&](char code, std::string_view value) {
        if (!value.empty()) message.byte(code).text(value);
    };
    field('S', severity_name(diagnostic.severity));
    field('V', severity_name(diagnostic.severity));
    field('C', code_of(diagnostic));
    message.byte('M').text(diagnostic.message);
    field('D', diagnostic.detail);
    field('H', diagnostic.hint);
    if (diagnostic.position >= 0 && !statement.empty()) {
        field('P', std::to_string(character_position(statement, diagnostic.position)));
    }
    if (diagnostic.internal_position >= 0 && !diagnostic.internal_query.empty()) {
        field('p', std::to_string(character_position(diagnostic.internal_query,
                                                     diagnostic.internal_position)));
        field('q', diagnostic.internal_query);
    }
    field('W', diagnostic.context);
    field('s', diagnostic.schema_name);
    field('t', diagnostic.table_name);
    field('c', diagnostic.column_name);
    field('d', diagnostic.data_type_name);
    field('n', diagnostic.constraint_name);
    // The place of a failed login could reveal whether the role exists.
    if (diagnostic.source.line != 0 && !code_of(diagnostic).starts_with("28")) {
        const std::string_view path = diagnostic.source.file;
        field('F', path.substr(path.rfind('/') + 1));
        field('L', std::to_string(diagnostic.source.line));
        field('R', routine_of(diagnostic));
    }
    message.byte('\0');
}

}  // namespace

void append_diagnostic(std::string& out, const Diagnostic& diagnostic, const Encoding& encoding,
                       std::string_view statement) {
    if (encoding.is_utf8()) return append_encoded(out, diagnostic, statement);
    Result<Diagnostic> encoded = encode(diagnostic, encoding);
    if (encoded.ok()) return append_encoded(out, *encoded, statement);
    Diagnostic untranslatable = encoded.error().diagnostic();
    untranslatable.severity = diagnostic.severity;
    append_encoded(out, untranslatable, {});
}

}  // namespace aerolith
