import{c as r,d as m,e as p,f as t,g as e}from"./chunk-RMZDGNR6.js";import"./chunk-VF47HA5E.js";import"./chunk-KCYB3WH6.js";export{t as OpenNote,m as RoleField,e as Users,p as setRole,r as useRoles};
