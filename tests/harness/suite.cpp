#include "harness/suite.h"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <filesystem>

namespace aerolith::testing {
namespace {

namespace fs = std::filesystem;

std::vector<std::string> find_files(const std::vector<std::string>& paths,
                                    const std::string& extension) {
    std::vector<std::string> files;
    for (const auto& path : paths) {
        if (!fs::is_directory(path)) {
            files.push_back(path);
            continue;
        }
        for (const auto& entry : fs::recursive_directory_iterator(path)) {
            if (entry.path().extension() == extension) files.push_back(entry.path());
        }
    }
    std::sort(files.begin(), files.end());
    return files;
}

/// FNV-1a of the file name without its directory, so that the value is the same in every checkout.
std::uint32_t name_hash(const std::string& path) {
    std::uint32_t hash = 2166136261u;
    for (const unsigned char byte : fs::path(path).filename().string())
        hash = (hash ^ byte) * 16777619u;
    return hash;
}

/// Keeps the files selected by `sample`, which has the form K/N. K may have any number of digits.
void keep_sample(std::vector<std::string>& files, const std::string& sample) {
    const std::size_t slash = sample.find('/');
    const bool is_well_formed = slash > 0 && std::ranges::count(sample, '/') == 1 &&
                                sample.find_first_not_of("0123456789/") == std::string::npos;
    const std::uint64_t modulus =
        is_well_formed ? std::strtoull(sample.c_str() + slash + 1, nullptr, 10) : 0;
    if (modulus == 0)
        throw std::runtime_error("--sample requires K/N in decimal with N > 0, not " + sample);
    std::uint64_t remainder = 0;
    for (const char digit : sample.substr(0, slash))
        remainder = (remainder * 10 + (digit - '0')) % modulus;
    const std::size_t total = files.size();
    std::erase_if(files,
                  [&](const std::string& file) { return name_hash(file) % modulus != remainder; });
    fmt::print("--sample {}/{}: {} of {} files\n", remainder, modulus, files.size(), total);
}

Tally run_files(const std::vector<std::string>& files, const ServerChoice& choice,
                const Suite& suite, bool update) {
    Tally total;
    auto server = start_server(choice);
    for (const auto& file : files) {
        if (!server->running()) server->restart(false);
        Tally tally = suite.run_file(file, *server, update);
        total.passed += tally.passed;
        total.failed += tally.failed;
    }
    try {
        server->finish_failovers();
    } catch (const std::exception& problem) {
        fmt::print("{}\n", problem.what());
        ++total.failed;
    }
    return total;
}

}  // namespace

int run_suite(int argc, char** argv, const Suite& suite) {
    CLI::App app{suite.description};
    ServerChoice choice;
    std::vector<std::string> paths;
    std::string sample;
    bool update = false;
    app.add_option("--server", choice.server,
                   "aerolith, cluster (of three nodes), postgres or a connection string");
    app.add_option("--binary", choice.binary, "our server");
    app.add_option("--option", choice.options, "one more argument for our server, may be repeated");
    app.add_option(
        "--kill-leader", choice.kill_leader,
        "kill -9 the cluster's leader every so many seconds; clients are at other nodes");
    app.add_option("--sample", sample, "K/N: run only the files whose name hash equals K modulo N");
    app.add_flag("--update", update, "rewrite what the files expect to what the server answers");
    app.add_option("paths", paths, "files, or folders to search for them")->required();
    CLI11_PARSE(app, argc, argv);
    Tally total;
    try {
        std::vector<std::string> files = find_files(paths, suite.extension);
        if (!sample.empty()) keep_sample(files, sample);
        if (files.empty()) throw std::runtime_error("no files to run");
        total = run_files(files, choice, suite, update);
    } catch (const std::exception& problem) {
        fmt::print(stderr, "{}\n", problem.what());
        ++total.failed;
    }
    fmt::print("{} passed, {} failed\n", total.passed, total.failed);
    return total.failed ? 1 : 0;
}

}  // namespace aerolith::testing
