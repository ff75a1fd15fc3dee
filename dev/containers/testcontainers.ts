import type { PythonPackages } from "../servers/python";

/** Testcontainers for Python, with what its modules for Redis and Kafka import. */
export const TESTCONTAINERS: PythonPackages = {
  folder: "python-testcontainers-2",
  packages: ["testcontainers==4.15.0", "docker==7.2.0", "redis==8.2.1", "packaging==26.4"],
};
