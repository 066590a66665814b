#include "common/error.h"

#include <array>

namespace aerolith {

std::string_view severity_name(Severity severity) {
    constexpr std::array<std::string_view, 8> kNames = {"DEBUG",   "LOG",   "INFO",  "NOTICE",
                                                        "WARNING", "ERROR", "FATAL", "PANIC"};
    return kNames[static_cast<std::size_t>(severity)];
}

Error::Error(RaisedState raised, std::string message)
    : diagnostic_(new Diagnostic{
          .state = raised.state, .message = std::move(message), .source = raised.source}) {}

Error& Error::operator=(Error&& other) noexcept {
    delete std::exchange(diagnostic_, std::exchange(other.diagnostic_, nullptr));
    return *this;
}

void Error::destroy(Diagnostic* diagnostic) noexcept {
    delete diagnostic;
}

Error&& Error::detail(std::string text) && {
    diagnostic_->detail = std::move(text);
    return std::move(*this);
}

Error&& Error::hint(std::string text) && {
    diagnostic_->hint = std::move(text);
    return std::move(*this);
}

Error&& Error::context(std::string text) && {
    diagnostic_->context = std::move(text);
    return std::move(*this);
}

Error&& Error::severity(Severity severity) && {
    diagnostic_->severity = severity;
    return std::move(*this);
}

Error&& Error::table(std::string schema, std::string table) && {
    diagnostic_->schema_name = std::move(schema);
    diagnostic_->table_name = std::move(table);
    return std::move(*this);
}

Error&& Error::column(std::string name) && {
    diagnostic_->column_name = std::move(name);
    return std::move(*this);
}

Error&& Error::constraint(std::string name) && {
    diagnostic_->constraint_name = std::move(name);
    return std::move(*this);
}

Error&& Error::data_type(std::string name) && {
    diagnostic_->data_type_name = std::move(name);
    return std::move(*this);
}

Error Error::clone() const {
    Error copy(diagnostic_->state, diagnostic_->message);
    *copy.diagnostic_ = *diagnostic_;
    return copy;
}

Error detail::format_error(RaisedState state, fmt::string_view format, fmt::format_args args) {
    return Error(state, fmt::vformat(format, args));
}

Error not_supported(std::string_view what, int position) {
    return error(SqlState::kFeatureNotSupported, "{} is not supported yet", what).at(position);
}

}  // namespace aerolith
