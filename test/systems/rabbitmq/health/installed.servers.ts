// @needs own:rabbitmq

import { predictsFailures } from "./three-nodes";

describe("the health of three RabbitMQ nodes as installed", () => predictsFailures(async () => undefined));
