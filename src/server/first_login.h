#pragma once

#include <string>

#include "common/result.h"
#include "server/local_server.h"

// The first password of the superuser, and the instructions that a server prints when it is ready.
namespace aerolith {

class Instance;

/// Returns the first line of `file` or, without a file, AEROLITH_PASSWORD. Empty if neither is given. Fails if the file
/// cannot be read or its first line is empty.
Result<std::string> read_given_password(const std::string& file);

/// Returns the path of the file that stores a generated password.
std::string generated_password_file(const std::string& data_directory);
/// Returns the generated password of a data directory, or an empty string if it has none.
std::string read_generated_password(const std::string& data_directory);

/// Returns the SCRAM verifier for the superuser of a new cluster: that of `given`, or else that of a generated password,
/// which is first stored durably. Returns an empty string if nothing is given and `generates` is false.
Result<std::string> first_password_verifier(const std::string& given, bool generates,
                                            const std::string& data_directory);

/// Deletes the file of a generated password that has since been changed, and warns if `given` is not the superuser's
/// password. REQUIRES: the node has joined its cluster.
void check_first_password(Instance& instance, const std::string& given);

/// Returns the lines that show how to connect, log in and stop. `password_directory` is the data directory that may
/// have a generated password, which is included only if `shows_password` is true.
std::string login_instructions(const LocalServer& server, const std::string& password_directory,
                               bool is_password_given, bool shows_password);
/// Prints login_instructions() to standard output, unless that would put text into a log in JSON format.
void print_login_instructions(Instance& instance, const LocalServer& server,
                              bool is_password_given);

}  // namespace aerolith
