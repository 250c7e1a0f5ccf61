import{b as r,c as m,d as p,e as t,f as e}from"./chunk-XL5K6CQ7.js";import"./chunk-APM343L2.js";export{t as FunctionsOf,e as LimitOf,p as LimitWords,r as Limits,m as useEvery};
