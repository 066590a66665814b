#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "words.h"

namespace aerolith::testing {

/// Encodes a client message from its transcript words, such as Query 'SELECT 1'. README.md lists the
/// messages. Throws std::runtime_error for an unknown message.
std::string encode_message(const std::vector<Word>& words);

/// Returns a server message as a transcript line.
std::string render_message(char type, std::string_view body);

std::string start_up_packet(const std::vector<Word>& parameters);
std::string cancel_packet(std::uint32_t process_id, std::uint32_t key);

}  // namespace aerolith::testing
