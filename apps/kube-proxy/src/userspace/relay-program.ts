import { serveOrders } from './serve-orders.driver.ts';

await serveOrders();
