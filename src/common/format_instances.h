#pragma once

#include <fmt/format.h>

// Without this declaration, each batch that calls fmt::format_to() compiles the formatters of all built-in types again.
extern template void fmt::detail::vformat_to<char>(fmt::detail::buffer<char>&, fmt::string_view,
                                                   fmt::format_args, fmt::detail::locale_ref);
