import{a as r,b as m}from"./chunk-QPWAFQ53.js";import"./chunk-SFJEDPZ4.js";import"./chunk-5GNJAAFA.js";import"./chunk-SW5ITFOC.js";import"./chunk-WZC4JLZH.js";export{m as Audit,r as search};
