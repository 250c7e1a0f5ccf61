import{c as r,d as m,e as p,f as t,g as e}from"./chunk-YVUOQP55.js";import"./chunk-VAGUMJQV.js";import"./chunk-IKM7RKI4.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
