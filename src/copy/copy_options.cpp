#include "copy/copy_options.h"

#include <boost/algorithm/string/case_conv.hpp>
#include <boost/algorithm/string/predicate.hpp>

#include "copy/file_format.h"
#include "ddl/errors.h"
#include "types/integer/integer.h"
#include "types/text/database_encoding.h"

namespace aerolith {
namespace {

Result<bool> boolean_option(const ast::Option& option) {
    if (option.type == ast::Option::Type::kNone) return true;
    if (option.type == ast::Option::Type::kInteger || option.type == ast::Option::Type::kBoolean)
        return option.integer != 0;
    if (option.text == "true" || option.text == "on") return true;
    if (option.text == "false" || option.text == "off") return false;
    return error(SqlState::kSyntaxError, "{} requires a Boolean value{}", option.name,
                 option.name == "header" ? " or \"match\"" : "");
}

Result<char> one_byte(const ast::Option& option, std::string_view what) {
    if (option.text.size() != 1)
        return error(SqlState::kFeatureNotSupported, "COPY {} must be a single one-byte character",
                     what);
    return option.text[0];
}

std::set<std::string, std::less<>> names_of(const ast::Option& option) {
    std::set<std::string, std::less<>> names;
    for (const ast::Identifier& name : option.names) names.insert(std::string(name.name));
    return names;
}

/// Returns the position of the option's value among `words`.
Result<int> chosen_word(const ast::Option& option, std::string_view title,
                        std::initializer_list<std::string_view> words) {
    for (const std::string_view& word : words)
        if (boost::iequals(word, option.text)) return static_cast<int>(&word - words.begin());
    return error(SqlState::kInvalidParameterValue, "COPY {} \"{}\" not recognized", title,
                 option.text)
        .at(option.location);
}

Result<std::int64_t> read_reject_limit(const ast::Option& option) {
    const std::int64_t limit = option.type == ast::Option::Type::kInteger
                                   ? option.integer
                                   : TRY(parse_integer<std::int64_t>(option.text));
    if (limit > 0) return limit;
    return error(SqlState::kInvalidParameterValue, "REJECT_LIMIT ({}) must be greater than zero",
                 limit);
}

std::string mode_of(const CopyOptions& options) {
    return boost::to_upper_copy(std::string(options.format->name));
}

Status check_error_handling(const CopyOptions& options) {
    if (options.reject_limit && !options.ignores_errors)
        return Error(SqlState::kInvalidParameterValue,
                     "COPY REJECT_LIMIT requires ON_ERROR to be set to IGNORE");
    if (!options.ignores_errors || options.format->is_delimited) return {};
    if (options.format->is_binary)
        return error(SqlState::kSyntaxError, "only ON_ERROR STOP is allowed in {} mode",
                     mode_of(options));
    return not_supported(fmt::format("ON_ERROR IGNORE in {} mode", mode_of(options)));
}

Status check_default_marker(const CopyOptions& options, bool is_from) {
    constexpr SqlState kState = SqlState::kFeatureNotSupported;
    if (!options.default_text) return {};
    const std::string& text = *options.default_text;
    if (!options.format->is_delimited)
        return error(SqlState::kSyntaxError, "cannot specify DEFAULT in {} mode", mode_of(options));
    if (text.find_first_of("\r\n") != text.npos)
        return Error(SqlState::kInvalidParameterValue,
                     "COPY default representation cannot use newline or carriage return");
    if (!is_from) return Error(kState, "COPY DEFAULT cannot be used with COPY TO");
    if (text.find(options.delimiter) != text.npos)
        return Error(kState,
                     "COPY delimiter character must not appear in the DEFAULT specification");
    if (options.format->is_quoted && text.find(options.quote) != text.npos)
        return Error(kState, "CSV quote character must not appear in the DEFAULT specification");
    if (text == options.null_text)
        return Error(kState, "NULL specification and DEFAULT specification cannot be the same");
    return {};
}

Status check_storage_options(const CopyOptions& options, const ast::CopyStatement& statement,
                             bool has_encoding) {
    if (options.stream_compression() > FileCompression::kZstd)
        return error(SqlState::kInvalidParameterValue,
                     "COPY COMPRESSION must be none, gzip or zstd in {} mode", mode_of(options));
    if (!options.format->is_columnar) return {};
    if (options.compression && statement.is_from)
        return error(SqlState::kInvalidParameterValue,
                     "cannot specify COMPRESSION for reading in {} mode", mode_of(options))
            .detail("The file states its compression.");
    if (has_encoding)
        return error(SqlState::kSyntaxError, "cannot specify ENCODING in {} mode",
                     mode_of(options));
    if (database_encoding().is_utf8()) return {};
    return not_supported(
        fmt::format("{} mode in a database whose encoding is not UTF8", mode_of(options)));
}

Status check_csv_only(const CopyOptions& options, bool given, std::string_view what) {
    if (given && !options.format->is_quoted)
        return error(SqlState::kFeatureNotSupported, "COPY {} requires CSV mode", what);
    return {};
}

}  // namespace

FileCompression CopyOptions::stream_compression() const {
    return format->is_columnar ? FileCompression::kNone
                               : compression.value_or(FileCompression::kNone);
}

std::vector<const FileFormat*>& file_formats() {
    static auto* const all =
        new std::vector{&kTextFormat, &kCsvFormat, &kBinaryFormat, &kJsonFormat, &kParquetFormat};
    return *all;
}

Result<CopyOptions> read_copy_options(const ast::CopyStatement& statement,
                                      const Encoding& encoding) {
    CopyOptions options{.format = &kTextFormat, .encoding = &encoding};
    std::set<std::string_view> given;
    for (const ast::Option& option : statement.options) {
        if (!given.insert(option.name).second) return conflicting_options().at(option.location);
        if (option.name != "format") continue;
        const auto found = std::ranges::find(file_formats(), option.text, &FileFormat::name);
        if (found == file_formats().end())
            return error(SqlState::kInvalidParameterValue, "COPY format \"{}\" not recognized",
                         option.text)
                .at(option.location);
        options.format = *found;
    }
    const FileFormat& format = *options.format;
    options.delimiter = format.delimiter;
    options.null_text = format.null_text;
    for (const ast::Option& option : statement.options) {
        if (option.name == "format") continue;
        if (option.name == "delimiter")
            options.delimiter = TRY(one_byte(option, "delimiter"));
        else if (option.name == "null")
            options.null_text = option.text;
        else if (option.name == "header" && option.text == "match") {
            if (!statement.is_from)
                return Error(SqlState::kFeatureNotSupported,
                             "cannot use \"match\" with HEADER in COPY TO");
            options.header = options.header_match = true;
        } else if (option.name == "header")
            options.header = TRY(boolean_option(option));
        else if (option.name == "quote")
            options.quote = TRY(one_byte(option, "quote"));
        else if (option.name == "escape")
            options.escape = TRY(one_byte(option, "escape"));
        else if (option.name == "force_quote" && option.type == ast::Option::Type::kStar)
            options.force_quote_all = true;
        else if (option.name == "force_quote")
            options.force_quote = names_of(option);
        else if (option.name == "force_not_null" && option.type == ast::Option::Type::kStar)
            options.force_not_null_all = true;
        else if (option.name == "force_null" && option.type == ast::Option::Type::kStar)
            options.force_null_all = true;
        else if (option.name == "force_not_null")
            options.force_not_null = names_of(option);
        else if (option.name == "force_null")
            options.force_null = names_of(option);
        else if (option.name == "force_array")
            options.force_array = TRY(boolean_option(option));
        else if (option.name == "on_error")
            options.ignores_errors = TRY(chosen_word(option, "ON_ERROR", {"stop", "ignore"})) == 1;
        else if (option.name == "log_verbosity")
            options.verbosity = static_cast<CopyOptions::Verbosity>(
                TRY(chosen_word(option, "LOG_VERBOSITY", {"silent", "default", "verbose"})));
        else if (option.name == "reject_limit")
            options.reject_limit = TRY(read_reject_limit(option));
        else if (option.name == "default")
            options.default_text = option.text;
        else if (option.name == "compression")
            options.compression = static_cast<FileCompression>(
                TRY(chosen_word(option, "COMPRESSION", {"none", "gzip", "zstd", "snappy", "lz4"})));
        else if (option.name == "freeze")
            options.freeze = TRY(boolean_option(option));
        else if (option.name == "encoding") {
            options.encoding = find_encoding(option.text);
            if (!options.encoding)
                return error(SqlState::kInvalidParameterValue,
                             "argument to option \"{}\" must be a valid encoding name", option.name)
                    .at(option.location);
            options.encoding = TRY(client_conversion(*options.encoding, database_encoding()));
        } else {
            return error(SqlState::kSyntaxError, "option \"{}\" not recognized", option.name)
                .at(option.location);
        }
    }
    if (given.contains("quote") && !given.contains("escape")) options.escape = options.quote;
    if (given.contains("on_error") && !statement.is_from)
        return Error(SqlState::kInvalidParameterValue, "COPY ON_ERROR cannot be used with COPY TO");
    if (!options.compression && !format.is_columnar)
        options.compression = compression_of_path(statement.file);
    TRY(check_storage_options(options, statement, given.contains("encoding")));
    TRY(check_error_handling(options));
    TRY(check_default_marker(options, statement.is_from));
    if (!format.is_delimited) {
        if (given.contains("delimiter") || given.contains("null"))
            return error(SqlState::kSyntaxError, "cannot specify {} in {} mode",
                         given.contains("delimiter") ? "DELIMITER" : "NULL", mode_of(options));
        if (format.is_binary ? options.header : given.contains("header"))
            return error(SqlState::kFeatureNotSupported, "cannot specify HEADER in {} mode",
                         mode_of(options));
    }
    if (given.contains("force_array") && (!format.has_array || statement.is_from)) {
        return Error(SqlState::kFeatureNotSupported,
                     "COPY FORCE_ARRAY can only be used with JSON mode in COPY TO");
    }
    TRY(check_csv_only(options, given.contains("quote"), "QUOTE"));
    TRY(check_csv_only(options, given.contains("escape"), "ESCAPE"));
    for (const auto& [name, keyword, is_for_reading] :
         {std::tuple("force_quote", "FORCE_QUOTE", false),
          std::tuple("force_not_null", "FORCE_NOT_NULL", true),
          std::tuple("force_null", "FORCE_NULL", true)}) {
        TRY(check_csv_only(options, given.contains(name), keyword));
        if (given.contains(name) && is_for_reading != statement.is_from)
            return error(
                is_for_reading ? SqlState::kInvalidParameterValue : SqlState::kFeatureNotSupported,
                "COPY {} cannot be used with COPY {}", keyword, statement.is_from ? "FROM" : "TO");
    }
    if (options.delimiter == '\n' || options.delimiter == '\r')
        return Error(SqlState::kInvalidParameterValue,
                     "COPY delimiter cannot be newline or carriage return");
    if (options.null_text.find_first_of("\r\n") != std::string::npos)
        return Error(SqlState::kInvalidParameterValue,
                     "COPY null representation cannot use newline or carriage return");
    if (options.format->is_quoted && options.delimiter == options.quote)
        return Error(SqlState::kInvalidParameterValue,
                     "COPY delimiter and quote must be different");
    if (format.reserved.find(options.delimiter) != std::string_view::npos) {
        return error(SqlState::kInvalidParameterValue, "COPY delimiter cannot be \"{}\"",
                     options.delimiter);
    }
    if (options.null_text.find(options.delimiter) != std::string::npos) {
        return Error(SqlState::kInvalidParameterValue,
                     "COPY delimiter character must not appear in the NULL specification");
    }
    return options;
}

}  // namespace aerolith
