import{c as r,d as m,e as p,f as t,g as e}from"./chunk-UP7QFEW2.js";import"./chunk-PQOCLZEP.js";import"./chunk-K6RNWLRQ.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
